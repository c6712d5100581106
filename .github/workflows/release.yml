name: release

# A tag makes a release: archives with checksums, wheels, an npm package, and a statement of where they come from. Registries
# get them only from the repository whose variable PUBLISH_PACKAGES is `true`: in any other copy nobody owns their names.
on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

jobs:
  version:
    name: the tag is the version
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: |
          version=$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)
          if [[ "v$version" != "$GITHUB_REF_NAME" ]]; then
            echo "::error::the tag is $GITHUB_REF_NAME, the version in Cargo.toml is $version"
            exit 1
          fi
          grep -qE "^## $version( |\$)" CHANGELOG.md || { echo "::error::CHANGELOG.md has no part \"$version\""; exit 1; }

  build:
    name: build for ${{ matrix.target }}
    needs: version
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read
    strategy:
      matrix:
        include:
          - { target: x86_64-unknown-linux-musl, runner: ubuntu-24.04 }
          - { target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { target: x86_64-apple-darwin, runner: macos-15 }
          - { target: aarch64-apple-darwin, runner: macos-15 }
          - { target: x86_64-pc-windows-msvc, runner: windows-2025 }
    defaults:
      run:
        shell: bash
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install stable --profile minimal --target "$TARGET"
      # mimalloc is written in C.
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes musl-tools
      - name: program
        run: |
          cargo build --release --locked --target "$TARGET"
          mkdir -p "built/programs/$TARGET"
          cp "target/$TARGET/release/lameduck$EXTENSION" "built/programs/$TARGET"
        env:
          EXTENSION: ${{ runner.os == 'Windows' && '.exe' || '' }}
      - name: wheel
        run: |
          python3 -m venv "$RUNNER_TEMP/python"
          PATH=$RUNNER_TEMP/python/bin:$RUNNER_TEMP/python/Scripts:$PATH
          pip install --quiet "maturin==$MATURIN"
          set -- --release --locked --target "$TARGET" --out built/wheels
          # The program is static, so one wheel is for every Linux.
          [[ $RUNNER_OS != Linux ]] || set -- "$@" --compatibility manylinux2014 musllinux_1_1
          maturin build "$@"
        env:
          MATURIN: 1.17.3
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: built-${{ matrix.target }}
          path: built
          if-no-files-found: error

  # On one system for all, where the tools are the same.
  pack:
    name: pack
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: built-*
          path: built
          merge-multiple: true
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
          package-manager-cache: false
      - name: archives
        run: |
          for program in built/programs/*/*; do
            # Artifacts forget what may be run.
            chmod 755 "$program"
            scripts/archive "$(basename "$(dirname "$program")")" "$program"
          done
      - name: npm package
        run: |
          programs=()
          for program in built/programs/*/*; do
            programs+=("$(basename "$(dirname "$program")")=$program")
          done
          npm/pack npm-package "${programs[@]}"
      - name: packages for VS Code
        run: |
          programs=()
          for program in built/programs/*/*; do
            programs+=("$(basename "$(dirname "$program")")=$program")
          done
          npm ci --prefix editors/vscode --no-audit --no-fund --ignore-scripts
          editors/vscode/pack dist "${programs[@]}"
      - run: cp built/wheels/*.whl dist
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release
          path: dist
          if-no-files-found: error
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: npm
          path: npm-package
          if-no-files-found: error

  release:
    name: release on GitHub
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write # for the release
      id-token: write # for the attestation
      attestations: write # for the attestation
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: dist
      - run: cd dist && for checksum in *.sha256; do sha256sum --check "$checksum"; done
      - uses: actions/attest@59d89421af93a897026c735860bf21b6eb4f7b26 # v4.1.0
        with:
          subject-path: dist/*
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --title "$GITHUB_REF_NAME" dist/*
        env:
          GH_TOKEN: ${{ github.token }}

  pypi:
    name: publish the wheels
    needs: release
    if: vars.PUBLISH_PACKAGES == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: pypi
      url: https://pypi.org/p/lameduck
    permissions:
      id-token: write # PyPI trusts this workflow, so there is no token to lose
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: dist
      - uses: astral-sh/setup-uv@fac544c07dec837d0ccb6301d7b5580bf5edae39 # v8.2.0
        with:
          enable-cache: false
      - run: uv publish --trusted-publishing always dist/*.whl

  npm:
    name: publish the npm package
    needs: release
    if: vars.PUBLISH_PACKAGES == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment:
      name: npm
      url: https://www.npmjs.com/package/lameduck
    permissions:
      id-token: write # npm trusts this workflow, too
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: npm
          path: npm
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - run: npm publish --provenance --access public ./npm/lameduck-*.tgz
