/** Maps URLs to screens. URLs contain only ids and screen names, never library content. */
import { lazy } from 'react'
import { Redirect, Route, Switch } from 'wouter'
import { Library } from '../screens/library/library.tsx'

const Search = lazy(() => import('../screens/search/search.tsx'))
const Notes = lazy(() => import('../screens/notes/notes.tsx'))
const Capture = lazy(() => import('../screens/capture/capture.tsx'))
const Imports = lazy(() => import('../screens/imports/imports.tsx'))
const ImportReport = lazy(() => import('../screens/imports/report.tsx'))
const Settings = lazy(() => import('../screens/settings/settings.tsx'))
const Welcome = lazy(() => import('../screens/welcome/welcome.tsx'))
const Restore = lazy(() => import('../screens/restore/restore.tsx'))
const Help = lazy(() => import('../screens/help/help.tsx'))

const library = /^\/(?:c\/(?<conversation>[^/]+)\/?)?$/

export const Routes = () => (
  <Switch>
    {/* A single route keeps the list mounted while conversations open. */}
    <Route path={library}>{({ conversation }) => <Library conversation={conversation} />}</Route>
    <Route path="/search">
      <Search />
    </Route>
    <Route path="/notes">
      <Notes />
    </Route>
    <Route path="/capture">
      <Capture />
    </Route>
    <Route path="/import">
      <Imports />
    </Route>
    <Route path="/import/:run">{({ run }) => <ImportReport run={run} />}</Route>
    <Route path="/settings/:section?">{({ section }) => <Settings section={section} />}</Route>
    <Route path="/welcome">
      <Welcome />
    </Route>
    <Route path="/restore">
      <Restore />
    </Route>
    <Route path="/help">
      <Help />
    </Route>
    <Route>
      <Redirect to="/" replace />
    </Route>
  </Switch>
)
