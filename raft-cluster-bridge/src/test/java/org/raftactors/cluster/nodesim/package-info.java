/** The deterministic simulation of whole nodes. The README here describes it. */
package org.raftactors.cluster.nodesim;
