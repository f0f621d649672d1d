# Changes the manifests for an application with the journal. A line in kustomization.yaml switches it on.
apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  service.conf: |
    include required(classpath("raft-guest-tls.conf"))

    # A pod on a busy machine starts slowly, and a restarted pod has a new address.
    pekko {
      logger-startup-timeout = 60s
      actor.creation-timeout = 60s
      remote.artery.bind.bind-timeout = 60s
      io.dns.inet-address { positive-ttl = never, negative-ttl = never }
    }

    include required(classpath("application.conf"))

  # The pods of members.yaml read this file. They share all other settings with the nodes.
  member.conf: |
    include required("join.conf")
    include required(classpath("raft-persistence-client.conf"))

    raft-actors.node.node-id = ""
    raft-actors.remote.nodes = ${raft-actors.node.initial-nodes}

    # The init container writes that file, with the brackets that an IPv6 address needs.
    pekko.remote.artery.canonical.hostname = ${POD_IP}
    include file("/tmp/address.conf")

    pekko.cluster {
      # List the roles of your application here, but never raft-node.
      roles = []
      seed-nodes = [
        "pekko://"${RAFT_SYSTEM}"@app-0."${POD_DOMAIN}":2551"
        "pekko://"${RAFT_SYSTEM}"@app-1."${POD_DOMAIN}":2551"
        "pekko://"${RAFT_SYSTEM}"@app-2."${POD_DOMAIN}":2551"
      ]
    }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
spec:
  template:
    spec:
      containers:
        - name: app
          env:
            - {name: RAFT_ADMIN, value: org.raftactors.journal.JournalAdmin}
            # Yours: the name of the actor system.
            - {name: RAFT_SYSTEM, value: shop}
