/** The deterministic simulation of whole nodes. {@code src-docs/simulators.md} describes it. */
package org.raftactors.cluster.nodesim;
