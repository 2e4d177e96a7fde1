# Events that the rules in kubernetes_access.yml must match, and events that they must not match.
- rule: Kubernetes anonymous request allowed
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:anonymous'},
     objectRef: {resource: pods}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:anonymous'},
     objectRef: {resource: pods}, responseStatus: {code: 403}}
  - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: 'system:anonymous'},
     objectRef: {resource: configmaps, namespace: kube-public}}

- rule: Kubernetes cluster-admin role granted
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: cluster-admin},
     subjects: [{name: bob}]}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: view},
     subjects: [{name: bob}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: 'system:apiserver'},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: cluster-admin},
     subjects: [{name: bob}]}}

- rule: Kubernetes role granted to anonymous or all users
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: edit},
     subjects: [{name: 'system:anonymous'}]}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: edit},
     subjects: [{name: bob}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: clusterrolebindings}, requestObject: {roleRef: {name: 'system:public-info-viewer'},
     subjects: [{name: 'system:anonymous'}]}}

- rule: Kubernetes role with wildcard or escalation rights
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: ['*'], verbs: [get]}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [pods], verbs: ['*']}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [pods/exec], verbs: [create]}]}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [pods], verbs: [get]}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: clusterroles}, requestObject: {rules: [{resources: ['*'], verbs: ['*']}]}}

- rule: Kubernetes cluster role with write or secret access created
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [pods], verbs: [create]}]}}
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [secrets], verbs: [list]}]}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: clusterroles},
     requestObject: {rules: [{resources: [pods], verbs: [get]}]}}

- rule: Kubernetes built-in role changed or deleted
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: delete, user: {username: ann}, objectRef: {resource: clusterroles,
     name: 'system:node'}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: delete, user: {username: ann}, objectRef: {resource: clusterroles,
     name: shop-reader}}

- rule: Kubernetes service account created in a system namespace
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: serviceaccounts,
     namespace: kube-system}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: serviceaccounts,
     namespace: shop}}

- rule: Kubernetes service account token issued manually
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: serviceaccounts,
     subresource: token}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: 'system:node:n1'},
     objectRef: {resource: serviceaccounts, subresource: token}}

- rule: Kubernetes client certificate approved manually
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: update, user: {username: ann},
     objectRef: {resource: certificatesigningrequests, subresource: approval}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: update, user: {username: ann},
     objectRef: {resource: certificatesigningrequests, subresource: approval},
     requestObject: {spec: {signerName: kubernetes.io/kubelet-serving}}}

- rule: Kubernetes secrets listed across all namespaces
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: secrets}, userAgent: curl/8.5.0}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets},
     requestURI: '/api/v1/secrets?a=owner%3Dhelm'}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: shop}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: secrets}, userAgent: cert-manager/v1}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets},
     requestURI: '/api/v1/secrets?labelSelector=owner%3Dhelm'}

- rule: Kubernetes secret read by a user
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
     namespace: n0}}
  - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann},
     objectRef: {resource: secrets, namespace: n0}, userAgent: Helm/3.16}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann},
     objectRef: {resource: secrets, namespace: n0, name: sh.helm.release.v1.shop.v1},
     userAgent: Helm/3.16}

- rule: Kubernetes secrets read in many namespaces
  fires:
  - - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n0}}
    - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n1}}
    - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n2}}
    - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n3}}
    - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n4}}
    - {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann}, objectRef: {resource: secrets,
       namespace: n5}}
  quiet:
  - - {times: 11, record: {apiVersion: audit.k8s.io/v1, verb: get, user: {username: ann},
       objectRef: {resource: secrets, namespace: n0}}}

- rule: Kubernetes credentials stored in a ConfigMap
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: configmaps},
     requestObject: {data: {DB_PASSWORD: s3cret}}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann}, objectRef: {resource: configmaps},
     requestObject: {data: {DB_PASSWORD_FILE: /run/secrets/db}}}

- rule: Kubernetes service account checks its own permissions
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: selfsubjectrulesreviews}, userAgent: kubectl/v1.31}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: create, user: {username: ann},
     objectRef: {resource: selfsubjectrulesreviews}, userAgent: kubectl/v1.31}

- rule: Kubernetes request forbidden
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods}, responseStatus: {code: 403}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: pods},
     responseStatus: {code: 403}}

- rule: 'Kubernetes enumeration: many resource types forbidden'
  fires:
  - - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: pods}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: secrets}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: nodes}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: roles}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: services}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: jobs}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: configmaps}, responseStatus: {code: 403}}
    - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
       objectRef: {resource: namespaces}, responseStatus: {code: 403}}
  quiet:
  - - {times: 13, record: {apiVersion: audit.k8s.io/v1, verb: list,
       user: {username: 'system:serviceaccount:shop:web'}, objectRef: {resource: pods},
       responseStatus: {code: 403}}}

- rule: Kubernetes impersonation of a cluster administrator
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: pods},
     impersonatedUser: {groups: ['system:masters']}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: pods},
     impersonatedUser: {username: bob}}

- rule: Kubernetes system secrets listed by a user
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system},
     requestURI: '/api/v1/namespaces/kube-system/secrets?x=labelSelector=owner%3Dhelm'}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: shop}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: secrets, namespace: kube-system}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system}, responseStatus: {code: 403}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system},
     requestURI: '/api/v1/namespaces/kube-system/secrets?labelSelector=owner%3Dhelm'}

- rule: Kubernetes request denied during impersonation
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system}, impersonatedUser: {username: 'system:serviceaccount:shop:web'},
     responseStatus: {code: 403}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system}, impersonatedUser: {username: 'system:serviceaccount:shop:web'}}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: secrets,
     namespace: kube-system}, responseStatus: {code: 403}}
