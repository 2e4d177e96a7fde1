# Events that the rules in aws_workload_keys.yml must match, and events that they must not match.
- rule: AWS workload key used from a desktop
  fires:
  - window: {api.workload_key: 1}
    record: &mac {eventSource: s3.amazonaws.com, eventName: ListBuckets,
      userIdentity: {principalId: 'AROAEXAMPLE:resize'},
      userAgent: '[aws-cli/2.2.16 Python/3.8.8 Darwin/20.5.0 exe/x86_64]'}
  - window: {api.workload_key: 1, api.workload_key_moved: 1}
    record: &mac_instance {eventSource: s3.amazonaws.com, eventName: ListBuckets,
      userIdentity: {principalId: 'AROAEXAMPLE:i-0a1'},
      userAgent: aws-cli/2.2.16 Python/3.8.8 Darwin/20.5.0 exe/x86_64}
  quiet:
  # A person's own key.
  - {window: {api.new_network: 1}, record: *mac}
  # An instance that runs macOS.
  - {window: {api.workload_key: 1}, record: *mac_instance}
  # A download through a presigned URL.
  - window: {api.workload_key: 1}
    record: {eventSource: s3.amazonaws.com, eventName: GetObject,
      userIdentity: {principalId: 'AROAEXAMPLE:resize'},
      additionalEventData: {AuthenticationMethod: QueryString},
      userAgent: '[Photos/1 CFNetwork/1240 Darwin/20.5.0]'}

- rule: AWS workload key used from a second network with the CLI
  fires:
  - window: {api.workload_key: 1, api.workload_key_moved: 1}
    record: &cli {eventSource: sts.amazonaws.com, eventName: GetCallerIdentity,
      userIdentity: {principalId: 'AROAEXAMPLE:resize'},
      userAgent: aws-cli/2.2.23 Python/3.8.8 Linux/5.4.0 exe/x86_64}
  quiet:
  - {window: {api.workload_key: 1}, record: *cli}
  - window: {api.workload_key: 1, api.workload_key_moved: 1}
    record: {eventSource: sts.amazonaws.com, eventName: GetCallerIdentity,
      userIdentity: {principalId: 'AROAEXAMPLE:resize'},
      userAgent: aws-cli/2.2.23 Python/3.8.8 Linux/5.4.0 exec-env/AWS_ECS_FARGATE}

- rule: AWS workload key used from a second network
  fires:
  - {window: {api.workload_key: 1, api.workload_key_moved: 1}, record: *cli}
  quiet:
  - {window: {api.workload_key: 1}, record: *cli}
  - window: {api.workload_key: 1, api.workload_key_moved: 1}
    record: {eventSource: sts.amazonaws.com, eventName: GetCallerIdentity,
      userIdentity: {principalId: 'AROAEXAMPLE:resize'},
      userAgent: Boto3/1.18.1 Python/3.9.5 Linux/4.14.238 exec-env/AWS_Lambda_python3.9}
