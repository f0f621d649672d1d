/** Tests nodes that join and leave, and the moves of replicas and leaders between them. */
package org.raftactors.cluster.scenarios.members;
