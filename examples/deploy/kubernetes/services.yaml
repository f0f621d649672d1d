# Gives each pod its DNS name.
apiVersion: v1
kind: Service
metadata:
  name: app-nodes
spec:
  clusterIP: None
  # A node becomes ready only after the others have found it.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: app
  ports:
    - {name: remoting, port: 2551, targetPort: remoting}
    - {name: links, port: 2552, targetPort: links}
    - {name: admin, port: 8558, targetPort: admin}
---
# For the callers of your application.
apiVersion: v1
kind: Service
metadata:
  name: app
spec:
  selector:
    app.kubernetes.io/name: app
  ports:
    - {name: http, port: 80, targetPort: http}
