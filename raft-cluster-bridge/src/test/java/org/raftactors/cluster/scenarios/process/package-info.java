/** Tests how a node starts and stops in its process, and how it uses threads and the heap. */
package org.raftactors.cluster.scenarios.process;
