/** The judges, which hold each run against the promises of the product. */
package org.raftactors.cluster.nodesim.judges;
