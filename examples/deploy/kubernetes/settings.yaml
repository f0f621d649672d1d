# Each container reads the file with the name of its pod, which includes application.conf.
# It replaces the project's node ids, addresses and directories, and keeps its other settings. If
# your CA publishes no revocation list, remove tls.crl.
apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  # Each pod needs a file. The first three pods create the cluster, and any further pod joins it:
  #
  #   app-3.conf: include required("join.conf")
  #
  # A pod on a new volume needs a new node id. Keep its file like this for good:
  #
  #   app-1.conf: |
  #     include required("join.conf")
  #     raft-actors.node { node-id = app-1-g2, replaces = app-1 }
  app-0.conf: include required("node.conf")
  app-1.conf: include required("node.conf")
  app-2.conf: include required("node.conf")

  # The service's own settings, with TLS between the nodes. journal.yaml replaces this file.
  service.conf: |
    include required(classpath("raft-node-tls.conf"))
    include required(classpath("application.conf"))

    # This overrides any transport that application.conf sets.
    pekko.remote.artery.transport = tls-tcp

    http-host = "0.0.0.0"
    http-port = 8080

  node.conf: |
    include required("service.conf")

    # The nodes form the Pekko cluster, for which they need a majority. A first seed node would form
    # a second cluster whenever the name server gives the others its old address for a few seconds.
    pekko.cluster.seed-nodes = []
    raft-actors.node.form-cluster = on

    pekko.remote.artery {
      canonical { hostname = ${POD_NAME}"."${POD_DOMAIN}, port = 2551 }
      bind { hostname = "0.0.0.0", port = 2551 }
    }

    raft-actors {
      node {
        node-id = ${POD_NAME}
        # This list never changes.
        initial-nodes = [
          "app-0@app-0."${POD_DOMAIN}":2551"
          "app-1@app-1."${POD_DOMAIN}":2551"
          "app-2@app-2."${POD_DOMAIN}":2551"
        ]
        # The image's own value must not let a pod with an empty volume begin a cluster.
        bootstrap = off
        bootstrap = ${?RAFT_BOOTSTRAP}
      }
      replication-link.port = 2552
      persistence.rocksdb.store.directory = "/var/lib/raft"
      admin.server { interface = "0.0.0.0", port = 8558 }
      security {
        tokens = "/etc/raft/tokens/tokens"
        tls.certificate = "/etc/raft/tls/tls.crt"
        tls.key = "/etc/raft/tls/tls.key"
        tls.ca = "/etc/raft/tls/ca.crt"
        tls.crl = "/etc/raft/tls/ca.crl"
      }

      # Yours: for each, s3://bucket/prefix or a directory that all pods mount. The word none
      # switches it off. The pods do not start until you have replaced both values.
      log-archive.directory = ${name-a-place-or-write-none}
      periodic-backups.directory = ${name-a-place-or-write-none}
    }

  join.conf: |
    include required("node.conf")

    raft-actors.node {
      join = on
      # The id of the cluster, which each node logs at its start. No pod joins without it.
      cluster-id = ""
      # The present node ids of the first three pods.
      initial-nodes = [
        "app-0@app-0."${POD_DOMAIN}":2551"
        "app-1@app-1."${POD_DOMAIN}":2551"
        "app-2@app-2."${POD_DOMAIN}":2551"
      ]
    }
