apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shoal
  labels:
    app.kubernetes.io/name: shoal
spec:
  replicas: 3
  serviceName: shoal-members
  # With the default policy, one pod that is not ready keeps all later pods from being created or replaced.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: shoal
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shoal
    spec:
      # More than ingress.drain_period (5 s) plus node.shutdown_grace (20 s).
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise each start would walk the volume, and open the host's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: shoal
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: shoal
      containers:
        - name: shoal
          image: shoal:0.1.0
          args: [run, --config, /etc/shoal/shoal.toml]
          env:
            - name: SHOAL_NODE__NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # Not the pod's DNS name, which caches keep resolving to the previous pod.
            - name: SHOAL_CLUSTER__ADVERTISE
              value: $(POD_IP):25520
            # The default is a lane for each core of the node.
            - name: SHOAL_NODE__LANES
              valueFrom:
                resourceFieldRef:
                  resource: requests.cpu
          ports:
            - name: cluster
              containerPort: 25520
            - name: https
              containerPort: 8443
          # There is no CPU limit, because throttling delays the answers to the other members' probes.
          # The host sizes its buffers by the memory limit.
          resources:
            requests:
              cpu: "2"
              memory: 2Gi
            limits:
              memory: 2Gi
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          # /livez fails only if a restart helps, so an outage of Kafka restarts nothing.
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # A new host is ready once its shards are open, which paces a rolling update.
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: config
              mountPath: /etc/shoal
              readOnly: true
            - name: data
              mountPath: /var/lib/shoal
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          projected:
            defaultMode: 288  # 0440: a host refuses a secret key that all users can read
            sources:
              - configMap:
                  name: shoal-config
              - secret:
                  name: shoal-keys
              - secret:
                  name: shoal-tokens
              - secret:
                  name: shoal-tls
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  # The volume holds the state store, which is a cache of the journal, and the crash reports.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
