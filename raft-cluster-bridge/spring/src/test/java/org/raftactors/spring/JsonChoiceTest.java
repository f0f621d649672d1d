package org.raftactors.spring;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.http.converter.json.MappingJackson2HttpMessageConverter;
import org.springframework.mock.env.MockEnvironment;

class JsonChoiceTest {

  private static final String GSON = "com.google.gson.Gson";
  private static final String BY_BOOT = JsonChoice.OF_BOOT_3 + "Converters";

  private final MockEnvironment settings = new MockEnvironment();

  @ParameterizedTest
  @CsvSource({GSON + ", gson", "jakarta.json.bind.Jsonb, jsonb"})
  void start_isRefused_ifBootHasChosenJacksonBesideAnotherLibrary(String library, String value) {
    assertThatThrownBy(() -> check(library, BY_BOOT))
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("spring.http.converters.preferred-json-mapper to '" + value + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "mvc"})
  void start_goesOn_withANamedChoice(String section) {
    settings.setProperty("spring." + section + ".converters.preferred-json-mapper", "jackson");

    assertThatCode(() -> check(GSON, BY_BOOT)).doesNotThrowAnyException();
  }

  @Test
  void start_goesOn_withOnlyJacksonOrTheApplicationsOwnConverter() {
    assertThatCode(() -> check("none", BY_BOOT)).doesNotThrowAnyException();
    assertThatCode(() -> check(GSON, "ownConfiguration")).doesNotThrowAnyException();
  }

  @Test
  @SuppressWarnings("removal") // Spring 7 deprecates this converter, but still finds it.
  void converterOfTheClassPath_followsTheChoice() {
    var jackson = new MappingJackson2HttpMessageConverter();
    String ofGson = "org.springframework.http.converter.json.GsonHttpMessageConverter";

    assertThatThrownBy(() -> JsonChoice.insteadOf(jackson, beans(GSON)))
        .isInstanceOf(StartFailure.class);
    assertThat(JsonChoice.insteadOf(jackson, beans("none"))).isSameAs(jackson);
    settings.setProperty("spring.http.converters.preferred-json-mapper", "jackson");
    assertThat(JsonChoice.insteadOf(jackson, beans(GSON))).isSameAs(jackson);
    settings.setProperty("spring.http.converters.preferred-json-mapper", "gson");
    assertThat(JsonChoice.insteadOf(jackson, beans(GSON, ofGson)).getClass().getName())
        .isEqualTo(ofGson);
  }

  private void check(String presentClass, String makerOfConverter) {
    var beans = beans(presentClass);
    var converter = new RootBeanDefinition(Object.class);
    converter.setFactoryBeanName(makerOfConverter);
    beans.registerBeanDefinition(JsonChoice.CONVERTER, converter);
    new JsonChoice().postProcessBeanFactory(beans);
  }

  /** Returns a factory whose class path has empty classes with these names. */
  private DefaultListableBeanFactory beans(String... presentClasses) {
    var beans = new DefaultListableBeanFactory();
    beans.setBeanClassLoader(
        new ClassLoader(null) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (List.of(presentClasses).contains(name)) {
              byte[] empty =
                  ClassFile.of().build(ClassDesc.of(name), JsonChoiceTest::addConstructor);
              return defineClass(name, empty, 0, empty.length);
            }
            throw new ClassNotFoundException(name);
          }
        });
    beans.registerSingleton("environment", settings);
    return beans;
  }

  private static void addConstructor(ClassBuilder type) {
    type.withMethodBody(
        INIT_NAME,
        MTD_void,
        ClassFile.ACC_PUBLIC,
        code -> code.aload(0).invokespecial(CD_Object, INIT_NAME, MTD_void).return_());
  }
}
