# Gives each pod its DNS name.
apiVersion: v1
kind: Service
metadata:
  name: kv-nodes
spec:
  clusterIP: None
  # A node becomes ready only after the others have found it.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kv
  ports:
    - {name: remoting, port: 2551, targetPort: remoting}
    - {name: links, port: 2552, targetPort: links}
    - {name: https, port: 8081, targetPort: https}
---
# For clients. Any ready node passes a request on to the leader.
apiVersion: v1
kind: Service
metadata:
  name: kv
spec:
  selector:
    app.kubernetes.io/name: kv
  ports:
    - {name: https, port: 8081, targetPort: https}
