# Hosts find each other through this name.
apiVersion: v1
kind: Service
metadata:
  name: shoal-members
  labels:
    app.kubernetes.io/name: shoal
spec:
  clusterIP: None
  publishNotReadyAddresses: true  # a host becomes ready only after it has joined
  selector:
    app.kubernetes.io/name: shoal
  ports:
    - name: cluster
      port: 25520
      targetPort: cluster
      appProtocol: tcp
---
# Applications call entities at https://shoal:8443, which leads to any ready host.
apiVersion: v1
kind: Service
metadata:
  name: shoal
  labels:
    app.kubernetes.io/name: shoal
spec:
  selector:
    app.kubernetes.io/name: shoal
  ports:
    - name: https
      port: 8443
      targetPort: https
