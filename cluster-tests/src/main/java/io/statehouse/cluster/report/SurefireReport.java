package io.statehouse.cluster.report;

import io.statehouse.cluster.report.TestResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** Reads a {@code TEST-*.xml} file of Maven Surefire. */
final class SurefireReport {
    private SurefireReport() {}

    /** Returns a file's tests in completion order. */
    static List<TestResult> read(Path file) throws IOException {
        try {
            var factory = DocumentBuilderFactory.newInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            var tests = factory.newDocumentBuilder().parse(file.toFile()).getElementsByTagName("testcase");
            return IntStream.range(0, tests.getLength())
                    .mapToObj(i -> result((Element) tests.item(i)))
                    .toList();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is no report of Surefire: " + e.getMessage(), e);
        }
    }

    private static TestResult result(Element test) {
        Element failure = child(test, "failure");
        Element broken = failure == null ? child(test, "error") : failure;
        Element skipped = child(test, "skipped");
        Element output = child(test, "system-out");
        Outcome outcome = broken != null ? Outcome.FAILED : skipped != null ? Outcome.SKIPPED : Outcome.PASSED;
        return new TestResult(
                test.getAttribute("classname"),
                test.getAttribute("name"),
                Double.parseDouble(test.getAttribute("time").replace(",", "")),
                outcome,
                broken != null ? message(broken) : skipped != null ? skipped.getAttribute("message") : "",
                output == null ? "" : output.getTextContent());
    }

    private static String message(Element broken) {
        String message = broken.getAttribute("message");
        return message.isEmpty() ? broken.getTextContent() : message;
    }

    private static @Nullable Element child(Element test, String name) {
        return (Element) test.getElementsByTagName(name).item(0);
    }
}
