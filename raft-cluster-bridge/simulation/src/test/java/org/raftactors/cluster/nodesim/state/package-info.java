/**
 * The schedules in which the application keeps its state on disk, with their faults and judges.
 *
 * <p>In all runs that record, and in a quarter of the others, the applications are {@code
 * DiskMachine}s in the real {@code StateStore}, with {@code MemoryDatabase} in place of RocksDB.
 * The store shares the crashes, the free space, the wipes and the older copies of its machine. It
 * may also be damaged, or fail a read or a write, and kills are aimed at the moment after a split
 * or merge. Only such a failure of the store, in the same process, excuses the restart of its
 * replicas. The counters that begin with {@code state on disk} show in which states the replicas
 * have found their rows. A node whose state store stays full need not take a new replica, but its
 * partitions must serve while one voter of a working majority has room for rows.
 */
package org.raftactors.cluster.nodesim.state;
