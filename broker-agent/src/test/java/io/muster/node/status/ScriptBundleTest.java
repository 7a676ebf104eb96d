package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ScriptBundleTest {
    @Test
    void eachModuleAppearsOnceAndBeforeItsImporters() {
        var sources = Map.of(
                "app.js", "import './view.js';\r\nimport {html,\r\n svg} from './lib.js';\r\nstart();",
                "view.js",
                        "import {html} from './lib.js';\nexport const price = '$1';\nexport async function draw() {}",
                "lib.js", "const a=1,$=2;export{a as html,$ as svg};\n//# sourceMappingURL=lib.js.map\n");

        assertThat(ScriptBundle.of("app.js", sources::get)).isEqualToIgnoringWhitespace("""
                        'use strict';
                        const $modules = {};
                        { const a=1,$=2; $modules['lib.js'] = {html: a, svg: $}; }
                        { const {html} = $modules['lib.js']; const price = '$1'; async function draw() {}
                          $modules['view.js'] = {price, draw}; }
                        { const {html, svg} = $modules['lib.js']; start(); $modules['app.js'] = {}; }
                        """);
    }
}
