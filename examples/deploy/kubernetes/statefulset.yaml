# The pods meet the Pod Security Standard restricted. Any image can take the place of the starter's,
# and keeps its own entry point. It needs java on its path, and raft-cluster-admin and
# raft-cluster-metrics among its jars. If these are not in /app/lib, change CLASSPATH below. The
# application must have an application.conf and obey -Dconfig.file, as ConfigFactory.load() does. It
# runs as user 10001, and can write only to /tmp and to its volume. It must listen on port 8080 of
# all addresses, so put your settings for that into service.conf of settings.yaml.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  replicas: 3
  serviceName: app-nodes
  # No node is ready before the others run.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and may stop a pod while another one is down.
  # The script rolling-restart asks the cluster before each stop.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: app
  template:
    metadata:
      labels:
        app.kubernetes.io/name: app
    spec:
      # At SIGTERM, the node hands over its leaderships, serves while the shards move, and closes its store.
      terminationGracePeriodSeconds: 150
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: app
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # A volume keeps its pod in the first zone for good. Without zones, use ScheduleAnyway.
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: app
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: app
          image: app
          envFrom:
            # Exists during the first start only, with RAFT_BOOTSTRAP=on.
            - configMapRef: {name: app-first-start, optional: true}
            # The credentials for the bucket of the backups, such as AWS_ACCESS_KEY_ID.
            # For a web identity, give the pods a serviceAccountName instead.
            - secretRef: {name: app-backups, optional: true}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - {name: POD_DOMAIN, value: app-nodes.$(POD_NAMESPACE).svc.cluster.local}
            # Every start of java reads this. Half of the memory is left to RocksDB, buffers and the JVM.
            # An image must not set -Xmx, which would override that share.
            # With less than two processors, add @/app/small-machine.options at the end.
            # The last two lines and the next variable repeat examples/deploy/jvm.options and examples/deploy/jvm.env.
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Dconfig.file=/etc/raft/settings/$(POD_NAME).conf -XX:MaxRAMPercentage=50
                -XX:+ExitOnOutOfMemoryError -Dsun.net.inetaddr.ttl=5
                --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
            - {name: MALLOC_ARENA_MAX, value: "2"}
            # RocksDB unpacks its library under a fixed name then, so killed containers leave no copies.
            - {name: ROCKSDB_SHAREDLIB_DIR, value: /tmp}
            # This and the next variables are for the command line within the pod.
            - {name: CLASSPATH, value: "/app/lib/*"}
            - {name: RAFT_ADMIN, value: org.raftactors.admin.cli.AdminTool}
            - {name: RAFT_NODES, value: "https://$(POD_NAME).$(POD_DOMAIN):8558"}
            - {name: RAFT_CA, value: /etc/raft/tls/ca.crt}
            - {name: RAFT_TOKEN_FILE, value: /etc/raft/tokens/admin-token}
          ports:
            - {name: remoting, containerPort: 2551}
            - {name: links, containerPort: 2552}
            - {name: admin, containerPort: 8558}
            # The port of the application, which service.conf sets.
            - {name: http, containerPort: 8080}
          # A node that waits for others, or reads its log, is live: no probe restarts it for that.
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
          # A pod is ready unless it is catching up, is cut off, or has a trouble of its own.
          # A partition without a leader does not count, because it would take all its pods out of service.
          # If half of the pods are down, the service app has no endpoints, but the pods' own names
          # keep working.
          readinessProbe:
            httpGet: {path: "/health/ready?ignore=leaderless", port: admin, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Time for the service to stop sending new connections here.
            preStop:
              sleep: {seconds: 5}
          # No limit on the processor: a throttled leader misses heartbeats.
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
            - {name: data, mountPath: /var/lib/raft}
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
          # All pods share one certificate, so each could pose as another. A CSI driver can issue
          # one for each pod.
          secret: {secretName: app-tls, defaultMode: 0440}
        - name: tokens
          secret: {secretName: app-tokens, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          # Yours: this fits 100 writes a second with a day of request ids, even if each write is a transfer
          # between a new pair of accounts. Add thirteen times the size of your own rows.
          requests: {storage: 100Gi}
