/** The deterministic simulation of whole nodes. The module's README describes it. */
package org.raftactors.cluster.nodesim;
