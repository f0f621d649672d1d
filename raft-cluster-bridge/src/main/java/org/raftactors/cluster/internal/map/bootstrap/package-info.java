/**
 * Creation of a cluster, exactly once, and the record by which its nodes recognize each other. Not
 * part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map.bootstrap;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
