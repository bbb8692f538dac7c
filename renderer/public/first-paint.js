// Applies the saved theme before first paint to avoid a flash. The app later reloads and validates all preferences.
// The desktop app stores them elsewhere.
try {
  const { theme } = JSON.parse(localStorage.getItem('preferences') ?? '{}')
  if (theme === 'light' || theme === 'dark') document.documentElement.dataset.theme = theme
} catch {
  // Storage is blocked or contains invalid data.
}

// Zod tries `new Function` when the first schema is created, which violates the CSP. Schema modules load before the
// entry point runs, so disable it here.
globalThis.__zod_globalConfig = { jitless: true }
