/** The deterministic simulation of whole nodes. TESTING.md describes it. */
package org.raftactors.cluster.nodesim;
