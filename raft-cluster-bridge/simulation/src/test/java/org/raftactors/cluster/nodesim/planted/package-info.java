/**
 * Deliberate bugs in the code of a node, and the means to compile them in and to switch them on.
 */
package org.raftactors.cluster.nodesim.planted;
