package io.weir.config.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weir.config.formation.NodeSettings.Profile;
import org.junit.jupiter.api.Test;

class SettingHelpTest {
    @Test
    void everySettingHasAMeaningAndValidDefaults() {
        assertThat(SettingKeys.SETTINGS).hasSizeGreaterThan(100).allSatisfy(setting -> {
            assertThat(setting.meaning()).as(setting.key()).matches("[A-Z`].*\\.");
            for (Profile profile : Profile.values()) {
                setting.defaultIn(profile)
                        .ifPresent(text -> assertThat(setting.type().apply(text))
                                .as(setting.key())
                                .isPresent());
            }
        });
    }

    @Test
    void explainsASettingByItsKeyOrItsVariable() {
        assertThat(SettingHelp.text(SettingHelp.find("weir.admin.address")))
                .isEqualTo(SettingHelp.text(SettingHelp.find("WEIR_ADMIN_ADDRESS")))
                .startsWith("""
                        weir.admin.address
                          Type: host
                          Default: 127.0.0.1; 0.0.0.0 in the profile kubernetes
                          Variable: WEIR_ADMIN_ADDRESS

                          Where the admin API (docs/operate/admin-access.md) and the dashboard listen.""");
    }

    @Test
    void findsAGroupAndAnEarlierName() {
        assertThat(SettingHelp.find("weir.shutdown").stream().map(Setting::key))
                .containsExactly("weir.shutdown.delay", "weir.shutdown.grace", "weir.shutdown.max-wait");
        assertThat(SettingHelp.find("weir.access-log.to").stream().map(Setting::key))
                .containsExactly("weir.access-log.output");
        assertThat(SettingHelp.find("weir.")).isEqualTo(SettingKeys.SETTINGS);
    }

    @Test
    void suggestsTheNearestName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingHelp.find("weir.node.rol"))
                .withMessageContainingAll("weir.node.rol is not a node setting", "weir.node.role");
    }
}
