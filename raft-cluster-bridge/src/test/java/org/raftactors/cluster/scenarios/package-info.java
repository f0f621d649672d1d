/**
 * Holds the tests of whole nodes, with one package for each subject. They use the nodes as an
 * application or an operator does. A test of a single package lies in that package.
 */
package org.raftactors.cluster.scenarios;
