# Tests every week that the archive restores; see docs/disaster-recovery.md. Set the image, URL and region, and size the
# scratch volume for one copy of the state. The Secret statehouse-archive holds AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY;
# omit it if a service account provides a role.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: statehouse-drill
  labels: { app.kubernetes.io/name: statehouse-drill }
spec:
  schedule: "0 3 * * 0"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 86400
      # Deletes the pod and its scratch volume.
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          # Differs from the nodes' label, so that the Service and the disruption budget do not select this pod.
          labels: { app.kubernetes.io/name: statehouse-drill }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: drill
              image: statehouse:local
              args: ["drill", "$(STATEHOUSE_ARCHIVE_URL)", "--scratch", "/var/lib/statehouse"]
              env:
                - { name: STATEHOUSE_ARCHIVE_URL, value: "s3://acme/prod" }
                - { name: STATEHOUSE_ARCHIVE_S3_REGION, value: eu-west-1 }
                # For an encrypted archive, put the key file in the Secret statehouse-archive-keys as "keys", and add:
                # - { name: STATEHOUSE_ARCHIVE_KEY_FILE, value: /etc/statehouse/keys }
              envFrom:
                - secretRef: { name: statehouse-archive, optional: true }
              resources:
                requests: { cpu: "1", memory: 2Gi }
                limits: { memory: 2Gi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: ["ALL"] }
              volumeMounts:
                - { name: scratch, mountPath: /var/lib/statehouse }
                - { name: tmp, mountPath: /tmp }
                - { name: keys, mountPath: /etc/statehouse, readOnly: true }
          volumes:
            - name: scratch
              ephemeral:
                volumeClaimTemplate:
                  spec:
                    accessModes: ["ReadWriteOnce"]
                    resources:
                      requests: { storage: 20Gi }
            - name: tmp
              emptyDir: { medium: Memory, sizeLimit: 64Mi }
            - name: keys
              secret: { secretName: statehouse-archive-keys, optional: true, defaultMode: 0440 }
