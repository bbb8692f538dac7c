apiVersion: apps/v1
kind: Deployment
metadata:
  name: vivim
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  template:
    spec:
      automountServiceAccountToken: false
      # A service named vivim would otherwise set VIVIM_PORT in every pod.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: vivim }
      containers:
        - name: node
          image: vivim
          ports:
            - { name: http, containerPort: 4747 }
            - { name: cluster, containerPort: 4749 }
          envFrom:
            - configMapRef: { name: vivim }
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - { name: VIVIM_CLUSTER_LISTEN, value: "$(POD_IP):4749" }
            # The node creates this folder itself, so that it owns it and can keep it private.
            - { name: VIVIM_DATA, value: /data/node }
            - { name: VIVIM_MASTER_KEY_FILE, value: /run/secrets/vivim/master-key }
            - { name: VIVIM_S3_CREDENTIALS_FILE, value: /run/secrets/vivim/s3-credentials }
            - name: VIVIM_DATABASE_URL
              valueFrom:
                secretKeyRef: { name: vivim, key: database-url }
            - name: VIVIM_REDIS_URL
              valueFrom:
                secretKeyRef: { name: vivim, key: redis-url }
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            # Keeps serving until the ingress controller has dropped this pod.
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /run/secrets/vivim, readOnly: true }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - name: secrets
          secret: { secretName: vivim, defaultMode: 288 } # 0440
