/** Tests the files of nodes, and disks that are full, damaged or failing. */
package org.raftactors.cluster.scenarios.disks;
