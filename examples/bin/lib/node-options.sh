# The JVM options for a node under load, as the arrays "memory" and "compiler"; not a program of its own.
# kv-node and the benchmark's comparisons use them, and the starter project has the same in its jvm.options.
# They only tune a node. What every node needs is in examples/deploy/jvm.options and examples/deploy/jvm.env.

# The parallel collector suits this small heap on few processors. With a thousand busy partitions it gives more
# throughput than G1, but can pause for half a second. The large metaspace avoids full collections while classes load.
memory=(-Xmx1g -XX:+UseParallelGC -XX:MetaspaceSize=160m)
[ ! -d /sys/kernel/mm/transparent_hugepage ] || memory+=(-XX:+UseTransparentHugePages)
# The second compiler at the JVM's own thresholds, and with less inlining. Otherwise it competes with the
# requests for minutes: the code that runs once for each batch gets hot late. Without the options below, the
# compilers of three nodes on two cores still take a third of the processors after 100 s of load.
compiler=(-XX:Tier4InvocationThreshold=5000 -XX:Tier4MinInvocationThreshold=600 -XX:Tier4CompileThreshold=15000)
compiler+=(-XX:Tier4BackEdgeThreshold=40000 -XX:MaxInlineLevel=6 -XX:FreqInlineSize=100 -XX:InlineSmallCode=700)
# Branches that no request has taken yet are compiled, too. Otherwise each change of the load discards code.
compiler+=(-XX:PerMethodTrapLimit=0 -XX:PerBytecodeTrapLimit=0)
# The first compiler at a quarter of its thresholds. Otherwise code that runs once a second, such as that of
# heartbeats, is compiled in the third minute and later, and each compilation holds up a request.
compiler+=(-XX:Tier3InvocationThreshold=48 -XX:Tier3MinInvocationThreshold=32 -XX:Tier3CompileThreshold=600)
compiler+=(-XX:Tier0InvokeNotifyFreqLog=4)
