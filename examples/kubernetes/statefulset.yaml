apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  replicas: 3
  serviceName: kv-nodes
  # No node is ready before the others run.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and may stop a pod while another one is down.
  # The script rolling-restart asks the cluster before each stop.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app.kubernetes.io/name: kv
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kv
    spec:
      # A node hands over its leaderships at SIGTERM, and gives up a clean stop after 120 s.
      terminationGracePeriodSeconds: 150
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: kv
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # A volume keeps its pod in the first zone for good. Without zones, use ScheduleAnyway.
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: kv
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: kv
          image: raft-actors-kv
          command: [kv-pod, run]
          args: [
            --bind, 0.0.0.0,
            --link-port, "2552",
            --http-port, "8081",
            --data-dir, /var/lib/kv,
            --tls-cert, /etc/kv/tls/tls.crt,
            --tls-key, /etc/kv/tls/tls.key,
            --tls-ca, /etc/kv/tls/ca.crt,
            --tls-crl, /etc/kv/tls/ca.crl,
            --tokens, /etc/kv/tokens/tokens,
          ]
          envFrom:
            - configMapRef: {name: kv}
            # Exists during the first start only, with KV_BOOTSTRAP=on.
            - configMapRef: {name: kv-first-start, optional: true}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - {name: KV_DOMAIN, value: kv-nodes.$(POD_NAMESPACE).svc.cluster.local}
            - {name: KV_REMOTING_PORT, value: "2551"}
            # For kv-admin within the pod.
            - {name: KV_NODES, value: "https://$(POD_NAME).$(KV_DOMAIN):8081"}
            - {name: RAFT_CA, value: /etc/kv/tls/ca.crt}
            - {name: RAFT_TOKEN_FILE, value: /etc/kv/tokens/admin-token}
          ports:
            - {name: remoting, containerPort: 2551}
            - {name: links, containerPort: 2552}
            - {name: https, containerPort: 8081}
          # A node that waits for others, or reads its log, is live: no probe restarts it for that.
          startupProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health/live, port: https, scheme: HTTPS}
            periodSeconds: 20
            timeoutSeconds: 15
            failureThreshold: 6
          # A pod is ready unless it is catching up, is cut off, or has a trouble of its own.
          # A partition without a leader does not count, because it would take all its pods out of service.
          readinessProbe:
            httpGet: {path: "/health/ready?ignore=leaderless", port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            # Time for the client service to stop sending new connections here.
            preStop:
              exec:
                command: [sleep, "5"]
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
            - {name: data, mountPath: /var/lib/kv}
            - {name: tmp, mountPath: /tmp}
            - {name: tls, mountPath: /etc/kv/tls, readOnly: true}
            - {name: tokens, mountPath: /etc/kv/tokens, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: tls
          secret: {secretName: kv-tls, defaultMode: 0440}
        - name: tokens
          secret: {secretName: kv-tokens, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
