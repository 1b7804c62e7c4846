# Vite stays at version 5, which the newest VitePress requires.
allowBuilds:
  esbuild: false
