# Read by kv-pod at each start of a container.
apiVersion: v1
kind: ConfigMap
metadata:
  name: kv
data:
  # Number of pods that create the cluster, and of replicas of each partition at first. It never
  # changes: further pods join.
  KV_INITIAL_NODES: "3"
  # Number of partitions, fixed at the first start.
  KV_PARTITIONS: "16"
  # Pods that are no longer on their first volume. With "kv-1=2 kv-4=3", pod kv-1 is on its second
  # one and runs node kv-1-g2, which replaces node kv-1. Entries stay for good.
  KV_GENERATIONS: ""
  # The id of the cluster, which each node logs at its start. No pod joins without it.
  KV_CLUSTER_ID: ""
  # Half of the memory is left to RocksDB, buffers and the JVM itself.
  # The script kv-node adds examples/deploy/jvm.options and examples/deploy/jvm.env, which are in the image.
  KV_NODE_JAVA_OPTS: -XX:MaxRAMPercentage=50 -XX:+UseParallelGC -XX:MetaspaceSize=160m
