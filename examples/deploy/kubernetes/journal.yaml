# Changes the manifests for an application with the journal. A line in kustomization.yaml switches it on.
#
# Use your own image, whose application.conf includes raft-persistence.conf, and name your actor
# system below. Run org.raftactors.journal.JournalAdmin in place of AdminTool. The nodes form the
# Pekko cluster, so the pods must not start Cluster Bootstrap. Keep your split brain resolver. A
# guest without the journal uses this file, too, but removes the variable RAFT_ADMIN.
#
# The first start begins an empty journal. If your application already has data, import it before
# any entity runs, as src-docs/journal-import.md says. That is not tested with these manifests. For
# the first start, use an image whose program only creates the actor system. The pod that runs the
# import needs the label app-member=true and a client's certificate. After the last run, scale the
# StatefulSet to 0, and apply the manifests with your application's image.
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
