package org.raftactors.publishing;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.transform.OutputKeys;
import javax.xml.transform.Transformer;
import javax.xml.transform.TransformerException;
import javax.xml.transform.TransformerFactory;
import javax.xml.transform.dom.DOMSource;
import javax.xml.transform.stream.StreamResult;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** A pom, and the changes that publishing makes to it. Each change returns a copy. */
final class Pom {

  static final String GROUP = "org.raftactors";

  private final Element project;

  private Pom(Document document) {
    this.project = document.getDocumentElement();
  }

  static Pom read(Path file) throws IOException {
    try {
      Document document =
          DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(file.toFile());
      removeIndentation(document.getDocumentElement());
      return new Pom(document);
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("The pom " + file + " cannot be read.", e);
    }
  }

  /** Returns the texts of all elements at a path such as {@code modules/module}. */
  List<String> texts(String path) {
    return find(project, path).stream().map(Node::getTextContent).toList();
  }

  String artifact() {
    return only(project, "artifactId").getTextContent();
  }

  String version() {
    return only(project, "version").getTextContent();
  }

  Pom withOwner(Owner owner) {
    Pom copy = copy();
    add(copy.project, "url").setTextContent(owner.url());
    Element developer = add(add(copy.project, "developers"), "developer");
    add(developer, "name").setTextContent(owner.developer());
    add(developer, "email").setTextContent(owner.email());
    Element scm = add(copy.project, "scm");
    add(scm, "connection").setTextContent("scm:git:" + owner.scm());
    add(scm, "developerConnection").setTextContent("scm:git:" + owner.scm());
    add(scm, "url").setTextContent(owner.scm());
    return copy;
  }

  /**
   * Returns the pom under the name with the suffix {@code _3}, which names only builds for Scala 3.
   * Maven, Gradle and sbt take a module's two builds for different libraries, so no choice of
   * versions could replace one build with the other.
   */
  Pom forScala3() {
    Pom copy = copy();
    List<Element> named = new ArrayList<>(List.of(copy.project));
    named.addAll(find(copy.project, "dependencies/dependency"));
    named.addAll(find(copy.project, "dependencyManagement/dependencies/dependency"));
    named.addAll(find(copy.project, "dependencies/dependency/exclusions/exclusion"));
    for (Element each : named) {
      Element artifact = only(each, "artifactId");
      String name = artifact.getTextContent();
      artifact.setTextContent(
          only(each, "groupId").getTextContent().equals(GROUP)
              ? name + "_3"
              : name.replaceFirst("_2\\.13$", "_3"));
    }
    return copy;
  }

  String xml() throws IOException {
    StringWriter text = new StringWriter().append("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    try {
      Transformer writer = TransformerFactory.newDefaultInstance().newTransformer();
      writer.setOutputProperty(OutputKeys.OMIT_XML_DECLARATION, "yes");
      writer.setOutputProperty(OutputKeys.INDENT, "yes");
      writer.transform(new DOMSource(project), new StreamResult(text));
    } catch (TransformerException e) {
      throw new IOException("The pom of " + artifact() + " cannot be written.", e);
    }
    return text.toString();
  }

  private Pom copy() {
    return new Pom((Document) project.getOwnerDocument().cloneNode(true));
  }

  private static Element add(Element parent, String name) {
    return (Element) parent.appendChild(parent.getOwnerDocument().createElement(name));
  }

  private static Element only(Element parent, String name) {
    return find(parent, name).get(0);
  }

  private static List<Element> find(Element from, String path) {
    List<Element> found = List.of(from);
    for (String name : path.split("/", -1)) {
      found =
          found.stream()
              .flatMap(parent -> children(parent).stream())
              .filter(child -> child.getNodeName().equals(name))
              .map(Element.class::cast)
              .toList();
    }
    return found;
  }

  private static void removeIndentation(Node parent) {
    for (Node child : children(parent)) {
      if (child.getNodeType() == Node.TEXT_NODE && child.getTextContent().isBlank()) {
        parent.removeChild(child);
      } else {
        removeIndentation(child);
      }
    }
  }

  private static List<Node> children(Node parent) {
    NodeList children = parent.getChildNodes();
    return IntStream.range(0, children.getLength()).mapToObj(children::item).toList();
  }
}
