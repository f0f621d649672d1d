/**
 * The node that the chaos runner starts: the key-value service with further routes. These classes
 * share the package of the service, so that the service need not make its parts public for them.
 */
@NullMarked
package org.raftactors.examples.kv;

import org.jspecify.annotations.NullMarked;
