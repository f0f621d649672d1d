/** Tests what nodes do and say when an application fails, hangs or is used wrongly. */
package org.raftactors.cluster.scenarios.applications;
