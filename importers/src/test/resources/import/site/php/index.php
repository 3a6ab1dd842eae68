php/index.php
