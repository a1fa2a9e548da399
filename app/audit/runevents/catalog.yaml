# The sources and kinds of events for `novatui events search`. To change them, pass an edited copy with --catalog.
#
# Queries are in Lucene syntax, as in OpenSearch Dashboards. FIELD\* also covers FIELD.keyword, but no pattern
# covers a field that begins with an underscore. For each source:
#   query        selects all its records
#   kinds        select the events among them; a record can be of several kinds
#   user, host   list fields, of which the first with a value is shown
#   summary      lists fields, of which all are shown
# Only the listed fields are downloaded.
time_field: "@timestamp"
# A phrase without a field name is searched for in these.
text_fields: &line [message, MESSAGE, log, msg]

sources:
  # The API server's audit log (audit.k8s.io/v1). A request counts at its last stage, which is an earlier one for a 401.
  kubernetes:
    query: _exists_:auditID AND (stage:(ResponseComplete OR Panic) OR responseStatus.code:401)
    user: [user.username]
    host: [sourceIPs]
    summary: [verb, requestURI, responseStatus.code]
    kinds:
      workload-change: >-
        verb:(create OR update OR patch OR delete OR deletecollection) AND NOT objectRef.subresource:(status OR binding) AND
        objectRef.resource:(pods OR deployments OR statefulsets OR daemonsets OR replicasets OR jobs OR cronjobs OR
        services OR ingresses OR persistentvolumeclaims)
      authentication: >-
        responseStatus.code:401 OR _exists_:impersonatedUser.username OR objectRef.subresource:(token OR approval)
      config-change: >-
        verb:(create OR update OR patch OR delete OR deletecollection) AND NOT objectRef.subresource:status AND
        (objectRef.resource:(configmaps OR secrets OR customresourcedefinitions OR apiservices) OR
        objectRef.apiGroup:"admissionregistration.k8s.io")
      network-policy-change: >-
        verb:(create OR update OR patch OR delete OR deletecollection) AND objectRef.resource:(networkpolicies OR
        globalnetworkpolicies OR ciliumnetworkpolicies OR ciliumclusterwidenetworkpolicies)
      denied: responseStatus.code:(401 OR 403)
      secret-read: verb:(get OR list OR watch) AND objectRef.resource:secrets
      config-read: verb:(get OR list) AND objectRef.resource:configmaps
      role-change: >-
        verb:(create OR update OR patch OR delete OR deletecollection) AND NOT objectRef.subresource:token AND
        objectRef.resource:(roles OR rolebindings OR clusterroles OR clusterrolebindings OR serviceaccounts)
      cluster-change: >-
        verb:(create OR update OR patch OR delete OR deletecollection) AND NOT objectRef.subresource:status AND
        objectRef.resource:(nodes OR namespaces OR persistentvolumes OR storageclasses OR resourcequotas OR limitranges OR
        priorityclasses)

  # The responses in the audit log, which repeat their requests.
  starvault:
    query: type:response AND _exists_:request.operation
    user: [auth.display_name]
    host: [request.remote_address]
    summary: [request.operation, request.path, error]
    kinds:
      login: request.path\*:/auth\/.+\/(login(\/.*)?|oidc\/callback)/
      logout: request.path\*:/auth\/token\/revoke.*/
      role-change: >-
        request.operation:(create OR update OR patch OR delete) AND
        request.path\*:/identity\/(entity|group|oidc\/assignment).*|auth\/.+\/(users|groups|roles?)\/.*|auth\/token\/create.*/
      config-change: >-
        request.operation:(create OR update OR patch OR delete) AND
        request.path\*:/sys\/(auth|audit|mounts|remount|config|rotate)(\/.*)?|auth\/.+\/config|identity\/oidc\/(client|key|scope|provider)\/[^\/]+/
      backup: request.path\*:/sys\/storage\/raft\/snapshot.*/
      denied: error\*:("permission denied" OR "invalid credentials" OR /.*permission.denied.*/)
      policy-change: request.operation:(create OR update OR patch OR delete) AND request.path\*:/sys\/polic(y|ies)\/.*/

  # The server's own log. Starts and upgrades are not audited.
  starvault-server:
    query: >-
      (_index:*vault* OR \*SYSLOG_IDENTIFIER:(starvault OR vault) OR \*SYSTEMD_UNIT:starvault* OR _SYSTEMD_UNIT:starvault* OR
      systemd.unit:starvault*) AND NOT _exists_:request.operation
    host: &node [kubernetes.host, _HOSTNAME, HOSTNAME, hostname, host.name, host]
    summary: *line
    kinds:
      service: '"server started" OR "shutdown triggered" OR "is sealed" OR "is unsealed"'
      upgrade: '"Recorded vault version"'

  # Notifications in JSON. Their names are in NeuVector's controller/api/log_apis.go.
  neuvector:
    query: _exists_:notification AND _exists_:reported_timestamp
    user: [user, proc_effective_user]
    host: [host_name]
    summary: [name, workload_name, client_name, server_name, client_ip, server_ip, policy_action, rest_method, rest_request, message]
    kinds:
      threat: notification:(threat OR incident)
      network-violation: notification:violation
      denied: name:(User.Login.Failed OR User.Login.Blocked OR User.Resource.Access.Denied OR Admission.Control.Denied)
      vulnerability-scan: >-
        name:(Container.Scan.Report OR Host.Scan.Report OR Registry.Scan.Report OR Platform.Scan.Report OR Scan.Failed OR
        Scan.Succeeded)
      container-lifecycle: name:(Container.Start OR Container.Stop OR Container.Remove)
      container-problem: name:(Container.Quarantined OR Container.Unsecured)
      resource-pressure: name:(Agent.Memory.Pressure OR Controller.Memory.Pressure OR Group.Metric.Violation)
      policy-change: >-
        name:(RESTful.Write OR Crd.Import OR Crd.Remove OR Configuration.Import OR Admission.Control.Configured OR
        Group.Auto.Promote OR Federation.Policy.Sync)

  # The kubelet and the scheduler log many of these messages only with --v=2 or more.
  kubelet:
    query: >-
      _index:*kubelet* OR \*SYSLOG_IDENTIFIER:kubelet OR \*SYSTEMD_UNIT:kubelet* OR _SYSTEMD_UNIT:kubelet* OR systemd.unit:kubelet*
    host: *node
    summary: *line
    kinds:
      pod-lifecycle: '"SyncLoop ADD" OR "SyncLoop DELETE" OR "SyncLoop REMOVE" OR "Killing container with a grace period"'
      container-problem: '"Error syncing pod" OR "Probe failed"'
      resource-pressure: '"attempting to reclaim" OR "pod is evicted successfully" OR "Got sys oom event" OR "Failed to admit pod"'
      api-error: >-
        "Unable to register node" OR "Error updating node status" OR "Failed to ensure lease exists" OR "Failed to update lease"
      startup-time: '"Observed pod startup duration"'
      node-registration: '"Attempting to register node" OR "Successfully registered node"'
      config-change: '"Started kubelet" OR "Updating Pod CIDR"' # It reads its config only when it starts.

  scheduler:
    query: >-
      _index:*scheduler* OR kubernetes.container_name:"kube-scheduler" OR kubernetes.container.name:"kube-scheduler" OR
      \*SYSLOG_IDENTIFIER:"kube-scheduler"
    host: *node
    summary: *line
    kinds:
      pending: '"Unable to schedule pod" OR "Error scheduling pod"'
      scheduled: '"Successfully bound pod to node"'
      binding: '"Attempting to bind pod to node" OR "Failed to bind pod"'
      config-change: '"Starting Kubernetes Scheduler"' # It reads its config only when it starts.

  # What `novatui events --send` has stored.
  novatui:
    query: event.dataset:"novatui.audit"
    user: [user.name]
    host: [host.name]
    summary: [orchestrator.cluster.name, message]
    kinds:
      repair: NOT event.type:access
      override: novatui.overridden:true
      secret-read: event.type:access
