package org.raftactors.cluster.internal;

/**
 * The name that the serialization bindings of release 0.1.0 use for {@code
 * cluster.bootstrap.NodeMessage}. Nothing implements this interface. An application may have copied
 * those bindings, and Pekko does not start if a binding names a missing class.
 */
interface NodeMessage {}
