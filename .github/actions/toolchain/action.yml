name: Toolchain
description: Installs the JDK, Maven and Node.js that the build requires.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - name: Install Maven with the runner's older one
      shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        mvn -B -q dependency:unpack "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      env:
        VERSION: 3.10.3
