package org.raftactors.cluster.nodesim;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.raftactors.cluster.internal.runtime.explain.Finding;

/** The simulated operator must have no way out of a situation that users lack. */
@AnalyzeClasses(packages = "org.raftactors.cluster.nodesim.operator")
class OperatorRulesTest {

  @ArchTest
  static final ArchRule theOperatorUsesOnlyWhatTheCommandLineUses =
      classes()
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      "java..",
                      "com.typesafe.config",
                      "org.jspecify..",
                      "org.raftactors",
                      "org.raftactors.internal.commands.backup",
                      "org.raftactors.backup",
                      "org.raftactors.cluster",
                      "org.raftactors.cluster.internal.operations.backup",
                      "org.raftactors.cluster.internal.operations.recovery",
                      "org.raftactors.cluster.nodesim..",
                      "org.raftactors.fixtures.files",
                      "org.raftactors.testkit.internal.actors")
                  .or(belongToAnyOf(Finding.class)));
}
