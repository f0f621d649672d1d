/** Tests clients that run in a process without replicas. */
package org.raftactors.cluster.scenarios.remote;
