package io.weir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class ConsumerCsvTest {
    private static final String KEY = "k7Qw2mZp9xLc4vBn";
    private static final String HASH = CredentialCommands.sha256(KEY);

    private static List<String> read(String text) throws IOException {
        return read(text, new ConsumerCsv.Options(false, List.of()));
    }

    /** Each row as its line, and its JSON or cause; and the warnings. */
    private static List<String> read(String text, ConsumerCsv.Options options) throws IOException {
        List<String> rows = new ArrayList<>();
        ConsumerCsv.read(new BufferedReader(new StringReader(text)), options, new ConsumerCsv.Sink() {
            @Override
            public void accept(long line, String json, String cause) {
                rows.add(line + " " + (cause.isEmpty() ? json.replace('"', '\'') : cause));
            }

            @Override
            public void warn(String warning) {
                rows.add(warning);
            }
        });
        return rows;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name,groups,api-key,disabled,metadata.Tier\nacme,\"a, b\",KEY,true,x\n",
                "Name;Groups;API Key;Disabled;metadata.Tier\r\nacme;a,b;KEY;WAHR;x\r\n;;;;\r\n",
                "name, groups, api-key, disabled, metadata.Tier\n \"acme\" , \"a, b\", \"KEY\", t, \"x\"\n",
                "name,groups,api-key,disabled,metadata.Tier\n\u200bacme,a b,KEY\u200b\u202f,true,x\n",
                "name,groups,api-key,disabled,metadata.Tier\n=\"acme\",a b,\"=\"\"KEY\"\"\",true,x\n",
                "\tname\tgroups\tapi-key\t\tdisabled\tmetadata.Tier\n\tacme\t \"a b\"\tKEY\t \t1\tx\n",
                "name\tgroups\tapi_key\tdisabled\tmetadata.Tier\t\n acme\u00a0\ta b\tKEY\t1\tx\t",
                "\"name\",\"groups\",\"api-key\",\"disabled\",\"metadata.Tier\"\r\"acme\",\"[\"\"a\"\",\"\"b\"\"]\",\"KEY\",\"TRUE\",\"x\"\r"
            })
    void readsWhatSpreadsheetsSave(String text) throws IOException {
        assertThat(read(text.replace("KEY", KEY)))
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

    @ParameterizedTest
    @CsvSource({
        "plna, plan",
        "Plan name, plan",
        "ApiKey, api-key",
        "Key, api-key",
        "group, groups",
        "Active, disabled",
        "ExternalID, external-id",
        "metadata_tier, metadata.NAME"
    })
    void rejectsAColumnThatResemblesAField(String heading, String meant) {
        assertThatThrownBy(() -> read("name," + heading + "\na,b")).hasMessageContaining("belongs in '" + meant + "'");
    }

    @Test
    void namesAndIgnoresOtherColumns() throws IOException {
        assertThat(read("Email,name,\"Sales, net\",plan\na@b.test,a,EUR 5,gold\n,Total,EUR 5,\nTotal,1,EUR 5,"))
                .satisfiesExactly(
                        warning ->
                                assertThat(warning).contains("not imported: 'email', 'sales,-net'", "metadata.email"),
                        row -> assertThat(row).isEqualTo("2 {'name':'a','plan':'gold'}"),
                        row -> assertThat(row).startsWith("3 The row looks like a total"),
                        row -> assertThat(row).startsWith("4 The row looks like a total"));
    }

    @Test
    void rejectsAHeaderThatItWouldMisread() {
        assertThatThrownBy(() -> read("Name,Our customers\nname,plan\na,gold"))
                .hasMessageContaining("line 2 looks like a second header");
        assertThatThrownBy(() -> read("Name\nname;api-key\na;secret")).hasMessageContaining("a second header");
        assertThatThrownBy(() -> read("name,\"Sales\nnet\",plan\na,1,gold")).hasMessageContaining("header is one line");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "=cmd()",
                "=\"1\"",
                "#1001",
                "'=quoted",
                "a,\"b\"",
                "[x]",
                "-1",
                "a;=cmd()",
                "a;'+b; @c",
                "a;\"=b",
                "a;'b",
                "a\n=b"
            })
    void anExportRunsNoFormulaAndReadsBack(String name) throws IOException {
        ObjectNode consumer = Json.object().put("name", name).put("disabled", true);
        consumer.putArray("api-keys").addObject().put("sha256", HASH).put("name", "ci");
        consumer.putObject("metadata").put("seats", 3).put("note", name);
        String row = ConsumerCsv.row(consumer, ConsumerCsv.FIELDS);

        assertThat(row).doesNotContainPattern("(^|[;\n])[ \"]*[-=+@]");
        assertThat(read(String.join(",", ConsumerCsv.FIELDS) + "\n" + row))
                .singleElement()
                .asString()
                .startsWith("2 " + Json.line(consumer).replace('"', '\'').replaceAll("}$", ",'external-id':null"));
    }

    @Test
    void anEmptyCellRemovesItsField() throws IOException {
        assertThat(read("name,plan,api-key,metadata.tier\na,,,"))
                .containsExactly("2 {'name':'a','plan':null,'api-keys':null,'metadata':{'tier':null}}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"name\tplan\tgroups\na\t\t", "name, plan, groups\r\na , , \r\n", "name, plan, groups\na, \"\", "
            })
    void trimmingLosesNoEmptyCell(String text) throws IOException {
        assertThat(read(text)).containsExactly("2 {'name':'a','plan':null,'groups':null}");
    }

    @Test
    void aMissingCellChangesNothing() throws IOException {
        assertThat(read("name,plan,api-key\na,gold\nb,"))
                .satisfiesExactly(
                        warning -> assertThat(warning).startsWith("line 2 has fewer cells"),
                        row -> assertThat(row).isEqualTo("2 {'name':'a','plan':'gold'}"),
                        row -> assertThat(row).isEqualTo("3 {'name':'b','plan':null}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "n/a",
                "-",
                "see vault",
                "TBD",
                "none",
                "#N/A",
                "hunter2",
                KEY + " (old)",
                "xxxxxxxxxxxxxxxxxxxx",
                "0000000000000000",
                "sk_live_************1234",
                "see-password-manager",
                "<your-api-key-here>",
                "https://vault.example.com/acme"
            })
    void makesNoKeyFromAShortTextOrAPlaceholder(String cell) throws IOException {
        String text = "name,api-key\na," + cell;

        assertThat(read(text))
                .singleElement()
                .asString()
                .startsWith("2 The api-key ")
                .endsWith("add --allow-short-keys.");
        assertThat(read(text, new ConsumerCsv.Options(true, List.of())))
                .last()
                .asString()
                .contains("'sha256'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "550e8400-e29b-41d4-a716-446655440000",
                "q83vEjRWeJq83vEj+/9=",
                "correct-horse-battery-staple",
                "1234509876123450"
            })
    void acceptsKeysOfOtherProducts(String key) throws IOException {
        assertThat(read("name,api-key\na," + key)).singleElement().asString().contains(CredentialCommands.sha256(key));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Total,,|looks like a total",
                "Summe:,1234,|looks like a total",
                "Exported on Monday|only one cell",
                "Prices exclude VAT,,|like a note",
                "NULL,1,|is a placeholder",
                "'#old,1,'|like a comment",
                "a,,“" + KEY + "”|has quotes around it",
                "a,,`" + KEY + "`|has quotes around it",
                "a,," + KEY + "\u200e|an invisible character",
                "a,n/a,|is a placeholder",
                "a,1001.0,|saved as a decimal number",
                "a,," + KEY + ";" + KEY + "|Separate keys by spaces"
            })
    void rejectsARowThatMeansSomethingElse(String row, String cause) throws IOException {
        assertThat(read("name,external-id,api-key\n" + row))
                .singleElement()
                .asString()
                .contains(cause);
    }

    @Test
    void namesEachStrayLineBelowTheHeader() throws IOException {
        assertThat(read("A \"title\n\nname,plan\nTotal,gold\n,\nName,Plan\n---,---\n```\nAnything else?\n\n"))
                .satisfiesExactly(
                        row -> assertThat(row).isEqualTo("4 {'name':'Total','plan':'gold'}"),
                        row -> assertThat(row).startsWith("6 The row repeats the header"),
                        row -> assertThat(row).startsWith("7 The name looks like a comment, a rule"),
                        row -> assertThat(row).startsWith("8 The name looks like a comment, a rule"),
                        row -> assertThat(row).startsWith("9 The row has only one cell"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeffname,plan,groups", "\ufeff\"name\",\"plan\",\"groups\""})
    void findsTheHeaderOfAJoinedFile(String header) throws IOException {
        assertThat(read("name,plan,groups\n" + header + "\n"))
                .containsExactly("2 The row repeats the header. Delete it.");
        assertThatThrownBy(() -> read("name,groups,plan\n" + header)).hasMessageContaining("a second header");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'a':1} {'b':2}", "{'a':1},b", "{'a':1,'a':2}"})
    void losesNoPartOfAJsonCell(String cell) throws IOException {
        assertThat(read("name;metadata\na;" + cell.replace('\'', '"')))
                .singleElement()
                .asString()
                .contains("is not valid JSON");
    }

    @Test
    void leavesOutTheColumnsThatItIsToldTo() throws IOException {
        assertThat(read(
                        "name,E-Mail,plan\na,a@example.com,",
                        new ConsumerCsv.Options(false, List.of("e-mail", "plan"))))
                .containsExactly("2 {'name':'a'}");
    }

    @Test
    void namesTheRowInWhichAQuoteIsLeftOpen() {
        assertThatThrownBy(() -> read("name\na\n\"b\nc\nd\n")).hasMessageContaining("line 3 is not valid CSV");
    }
}
