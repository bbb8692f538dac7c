/** The libraries' own browser files. The build copies them as `assets/vendor-*`, which the offline copy leaves out. */
export const libraryUrls = {
  chart: new URL('../../../../node_modules/chart.js/dist/chart.umd.min.js', import.meta.url).href,
  d3: new URL('../../../../node_modules/d3/dist/d3.min.js', import.meta.url).href,
  lucide: new URL('../../../../node_modules/lucide/dist/umd/lucide.min.js', import.meta.url).href,
  mermaid: new URL('../../../../node_modules/mermaid/dist/mermaid.min.js', import.meta.url).href,
  recharts: new URL('../../../../node_modules/recharts/umd/Recharts.js', import.meta.url).href,
  tailwind: new URL('../../../../node_modules/@tailwindcss/browser/dist/index.global.js', import.meta.url).href,
}
