apiVersion: v2
name: watchfire
description: A Watchfire cluster for threat detection and response, with a StatefulSet per region
type: application
version: 0.4.0
appVersion: "0.4.0"
kubeVersion: ">=1.29.0-0"
keywords: [security, detection, response]
