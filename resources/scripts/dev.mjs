// @ts-check
// The UI dev server for `npm run dev`. Proxies API calls to the node, which runs from source with a separate data directory.
import { join } from 'node:path'
import { createServer } from 'vite'

const port = 4747
const page = await createServer({
  configFile: false,
  root: join(import.meta.dirname, '../../renderer'),
  plugins: [(await import('@vitejs/plugin-react')).default()],
  server: {
    port: 5173,
    // Rewrite the origin, because the node rejects cross-origin requests.
    proxy: {
      '/api': { target: `http://127.0.0.1:${port}`, changeOrigin: true, headers: { origin: `http://127.0.0.1:${port}` } },
      // The build copies this page. Here the original answers for both addresses.
      '/artifact-live.html': { bypass: () => '/artifact-still.html' },
    },
  },
})
await page.listen()
console.error('UI dev server: http://127.0.0.1:5173/ (append the #fragment of the sign-in link).')
