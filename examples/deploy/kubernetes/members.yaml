# Further members of an application with the journal, from the same image, but without a node and
# without a disk. They read member.conf of journal.yaml.
# Set their number with "kubectl scale", or with an autoscaler.
#
# 1. In another directory, create a certificate as for the first start, but with the names
#    DNS:app.shop.svc and URI:urn:raft-actors:node:member. Store it with ca.crt and ca.crl as the
#    secret app-member-tls.
# 2. Edit the places with the comment "Yours", and add this file to kustomization.yaml. Put your
#    roles into member.conf, and mode-of-nodes if the nodes use the mode beside. Write the cluster's
#    id into join.conf of settings.yaml.
# 3. Apply the manifests, and run: kubectl scale deployment app-members --replicas 3
#
# Applying a new image restarts these members at once. After a change of the settings, run "kubectl
# rollout restart deployment app-members". Before a recovery or a restore, scale them to 0, so that
# no projection runs while you reset it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app-members
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: app-members
  template:
    metadata:
      labels:
        app.kubernetes.io/name: app-members
        app-member: "true"
    spec:
      # At SIGTERM, the member hands over its shards.
      terminationGracePeriodSeconds: 150
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      # Only an IPv6 network needs this container. Remove it if you use IPv4 and your image has no shell.
      initContainers:
        - name: address
          image: app
          command:
            - sh
            - -c
            - |
              case "$POD_IP" in *:*) host="[$POD_IP]" ;; *) host="$POD_IP" ;; esac
              echo "pekko.remote.artery.canonical.hostname = \"$host\"" > /tmp/address.conf
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: app
          image: app
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - {name: POD_DOMAIN, value: app-nodes.$(POD_NAMESPACE).svc.cluster.local}
            # The last two lines and the next variable repeat examples/deploy/jvm.options and examples/deploy/jvm.env.
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Dconfig.file=/etc/raft/settings/member.conf -XX:MaxRAMPercentage=50
                -XX:+ExitOnOutOfMemoryError -Dsun.net.inetaddr.ttl=5
                --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
            - {name: MALLOC_ARENA_MAX, value: "2"}
            # Yours: the name of the actor system.
            - {name: RAFT_SYSTEM, value: shop}
          ports:
            - {name: remoting, containerPort: 2551}
            - {name: admin, containerPort: 8558}
            # Yours: the port of the application.
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /health/live, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health/live, port: admin, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Time for the service to stop sending new connections here.
            preStop:
              sleep: {seconds: 5}
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/raft/settings, readOnly: true}
            - {name: tls, mountPath: /etc/raft/tls, readOnly: true}
            - {name: tokens, mountPath: /etc/raft/tokens, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: settings
          configMap: {name: app}
        - name: tls
          secret: {secretName: app-member-tls, defaultMode: 0440}
        - name: tokens
          secret: {secretName: app-tokens, defaultMode: 0440, items: [{key: tokens, path: tokens}]}
---
# For callers that should reach these members instead of the nodes.
apiVersion: v1
kind: Service
metadata:
  name: app-members
spec:
  selector:
    app.kubernetes.io/name: app-members
  ports:
    - {name: http, port: 80, targetPort: http}
