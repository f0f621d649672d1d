package org.raftactors.cluster.node;

/**
 * The name that the serialization bindings of release 0.2.0 use for {@code
 * cluster.state.MapMessage}. Nothing implements this interface. An application may have copied
 * those bindings, and Pekko does not start if a binding names a missing class.
 */
interface MapMessage {}
