package io.weir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerCsvTest {
    private static final String HASH = CredentialCommands.sha256("key");

    /** Each row as its line, and its JSON or cause. */
    private static List<String> read(String text) throws IOException {
        List<String> rows = new ArrayList<>();
        ConsumerCsv.read(
                new BufferedReader(new StringReader(text)),
                (line, json, cause) -> rows.add(line + " " + json.replace('"', '\'') + cause));
        return rows;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name,groups,api-key,disabled,metadata.Tier\nacme,\"a, b\",key,true,x\n",
                "Name;Groups;API Key;Disabled;metadata.Tier\r\nacme;a,b;key;WAHR;x\r\n;;;;\r\n",
                "name\tgroups\tapi_key\tdisabled\tmetadata.Tier\t\n acme\u00a0\ta b\tkey\t1\tx\t",
                "\"name\",\"groups\",\"api-key\",\"disabled\",\"metadata.Tier\"\r\"acme\",\"[\"\"a\"\",\"\"b\"\"]\",\"key\",\"TRUE\",\"x\"\r"
            })
    void readsWhatSpreadsheetsSave(String text) throws IOException {
        assertThat(read(text))
                .containsExactly("2 {'name':'acme','groups':['a','b'],'api-keys':[{'sha256':'" + HASH
                        + "'}],'disabled':true,'metadata':{'Tier':'x'}}");
    }

    @Test
    void namesTheLineOfEachRowThatItCannotRead() throws IOException {
        assertThat(
                        read(
                                "sep=;\nCustomers\nname;external-id;metadata.note\na;1;\"two\nlines\"\n\na;2\nb;1,23E+15\nc;3;x;y\n"))
                .satisfiesExactly(
                        row -> assertThat(row).startsWith("4 {'name':'a'"),
                        row -> assertThat(row).startsWith("7 An earlier row has the same name"),
                        row -> assertThat(row).startsWith("8 The spreadsheet has rounded"),
                        row -> assertThat(row).startsWith("9 The row has a value in a column without a heading"));
    }

    @Test
    void rejectsAColumnThatItWouldIgnore() {
        assertThatThrownBy(() -> read("name,plna\na,b")).hasMessageContaining("the column 'plna' is unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"=cmd()", "'=quoted", "a,\"b\"", "[x]", "-1"})
    void anExportRunsNoFormulaAndReadsBack(String name) throws IOException {
        ObjectNode consumer = Json.object().put("name", name).put("disabled", true);
        consumer.putArray("api-keys").addObject().put("sha256", HASH).put("name", "ci");
        consumer.putObject("metadata").put("seats", 3);
        String row = ConsumerCsv.row(consumer, ConsumerCsv.FIELDS);

        assertThat(row).doesNotMatch("\"?[-=+@].*");
        assertThat(read(String.join(",", ConsumerCsv.FIELDS) + "\n" + row))
                .singleElement()
                .asString()
                .startsWith("2 " + Json.line(consumer).replace('"', '\'').replaceAll("}$", ",'external-id':null"));
    }

    @Test
    void anEmptyCellRemovesItsField() throws IOException {
        assertThat(read("name,plan,api-key,metadata.tier\na"))
                .containsExactly("2 {'name':'a','plan':null,'api-keys':null,'metadata':{'tier':null}}");
    }

    @Test
    void namesTheRowInWhichAQuoteIsLeftOpen() {
        assertThatThrownBy(() -> read("name\na\n\"b\nc\nd\n")).hasMessageContaining("line 3 is not valid CSV");
    }
}
