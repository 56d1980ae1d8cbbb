apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: balsa
  labels:
    app.kubernetes.io/name: balsa
spec:
  serviceName: balsa-peers
  replicas: 3
  # The founders wait for each other, so they must start together.
  podManagementPolicy: Parallel
  # rollout.sh replaces the pods. A RollingUpdate of parallel pods would stop one while another is down.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null # Removes the defaults that an earlier RollingUpdate has left.
  selector:
    matchLabels:
      app.kubernetes.io/name: balsa
  template:
    metadata:
      labels:
        app.kubernetes.io/name: balsa
    spec:
      serviceAccountName: balsa
      automountServiceAccountToken: false
      # Service links would add variables that begin with BALSA_, like the settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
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
                    app.kubernetes.io/name: balsa
      containers:
        - name: balsa
          image: balsa:0.5.0
          args:
            - server
            - --name=$(POD_NAME)
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD_NAME).balsa-peers.$(NAMESPACE).svc:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD_NAME).balsa-peers.$(NAMESPACE).svc:2380
            - --initial-cluster-token=$(NAMESPACE)-balsa
            - --quota-backend-bytes=512MiB
            - --discovery=hazelcast
            # These members bootstrap the cluster. Replicas that are added later join it.
            - --founders=balsa-0,balsa-1,balsa-2
            - --hazelcast-join=kubernetes
            - --hazelcast-service-dns=balsa-peers.$(NAMESPACE).svc
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: hazelcast
              containerPort: 5701
          # The Service keeps routing to a terminating pod for a few seconds. After this delay the member
          # transfers leadership and completes in-flight requests.
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "5"]
          # A member with a large log starts slowly.
          startupProbe:
            httpGet:
              path: /livez
              port: client
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: client
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: client
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources:
            requests:
              cpu: 500m
              memory: 3200Mi
            limits:
              memory: 3200Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /var/lib/balsa
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 8Gi
