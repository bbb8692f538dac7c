/** Maps URLs to screens. URLs contain only ids and screen names, never library content. */
import { type ComponentProps, lazy } from 'react'
import { Redirect, Route, Switch } from 'wouter'
import { Loading } from '../components/loading.tsx'
import { lazyThread } from '../screens/feed/thread-part.ts'
import { lazyLibrary } from '../screens/library/library-part.ts'
import { lazyComponent } from './lazy-component.tsx'

const Search = lazy(() => import('../screens/search/search.tsx'))
const Notes = lazyComponent(() => import('../screens/notes/notes.tsx')).Part
const Memory = lazyComponent(() => import('../screens/memory/memory.tsx')).Part
const Passages = lazyComponent(() => import('../screens/passages/passages.tsx')).Part
const Capture = lazy(() => import('../screens/capture/capture.tsx'))
const Imports = lazy(() => import('../screens/imports/imports.tsx'))
const ImportReport = lazy(() => import('../screens/imports/report.tsx'))
const Paste = lazy(() => import('../screens/imports/paste.tsx'))
const Extension = lazy(() => import('../screens/imports/extension.tsx'))
const ShareCaptured = lazy(() => import('../screens/imports/share-captured.tsx'))
const Settings = lazy(() => import('../screens/settings/settings.tsx'))
const Welcome = lazy(() => import('../screens/welcome/welcome.tsx'))
const Join = lazy(() => import('../screens/welcome/join.tsx'))
const Protect = lazy(() => import('../screens/welcome/protect.tsx'))
const FinishRestore = lazy(() => import('../screens/restore/finish.tsx'))
const Restore = lazy(() => import('../screens/restore/restore.tsx'))
const Help = lazy(() => import('../screens/help/help.tsx'))
const Feed = lazyComponent(() => import('../screens/feed/feed.tsx')).Part
const Notifications = lazy(() => import('../screens/feed/notifications.tsx'))
const People = lazy(() => import('../screens/people/people.tsx'))
const Chats = lazyComponent(() => import('../screens/chats/chats.tsx')).Part
const MessageReader = lazyComponent(() => import('../screens/chats/message-reader.tsx')).Part
const Circles = lazy(() => import('../screens/circles/circles.tsx'))
const Circle = lazy(() => import('../screens/circles/circle.tsx'))
const Project = lazyComponent(() => import('../screens/projects/project.tsx')).Part
const NewProject = lazy(() => import('../screens/projects/new.tsx'))
const Offers = lazy(() => import('../screens/projects/offers.tsx'))
const Shares = lazy(() => import('../screens/shares/shares.tsx'))
const ShareReader = lazy(() => import('../screens/shares/share-reader.tsx'))

const library = /^\/(?:c\/(?<conversation>[^/]+)\/?|overview)?$/

/** The frame's own code and requests wait for the first screen's content. */
const firstScreenLoading = (
  <div data-deferred>
    <Loading />
  </div>
)

const Library = (props: ComponentProps<typeof lazyLibrary.Part>) => <lazyLibrary.Part {...props} meanwhile={firstScreenLoading} />

export const Routes = () => (
  <Switch>
    {/* A single route keeps the list mounted while conversations open. */}
    <Route path={library}>{({ conversation }) => <Library conversation={conversation} />}</Route>
    <Route path="/feed">
      <Feed meanwhile={firstScreenLoading} />
    </Route>
    <Route path="/notifications" component={Notifications} />
    <Route path="/people" component={People} />
    <Route path="/circles" component={Circles} />
    <Route path="/profile" component={People} />
    <Route path="/post/:id">{({ id }) => <lazyThread.Part key={id} id={id} meanwhile={<Loading />} />}</Route>
    <Route path="/messages/:chat/:id">
      {({ chat, id }) => <Chats id={chat} page={<MessageReader key={id} chat={chat} id={id} meanwhile={<Loading />} />} />}
    </Route>
    <Route path="/messages/:id?">{({ id }) => <Chats id={id} meanwhile={<Loading />} />}</Route>
    <Route path="/circles/:id">{({ id }) => <Circle key={id} id={id} />}</Route>
    <Route path="/notifications/:id">{({ id }) => <ShareReader key={id} id={id} review />}</Route>
    <Route path="/shares/:id/text">{({ id }) => <ShareReader key={id} id={id} />}</Route>
    <Route path="/shares/:id?">{({ id }) => <Shares key={id} id={id} />}</Route>
    <Route path="/projects/new" component={NewProject} />
    <Route path="/projects/:id">{({ id }) => <Library page={<Project key={id} id={id} meanwhile={<Loading />} />} />}</Route>
    <Route path="/offers" component={Offers} />
    <Route path="/search">
      <Search />
    </Route>
    <Route path="/notes">
      <Library page={<Notes meanwhile={<Loading />} />} />
    </Route>
    <Route path="/memory">
      <Library page={<Memory meanwhile={<Loading />} />} />
    </Route>
    <Route path="/passages">
      <Library page={<Passages meanwhile={<Loading />} />} />
    </Route>
    <Route path="/capture">
      <Capture />
    </Route>
    <Route path="/import">
      <Imports />
    </Route>
    <Route path="/import/paste" component={Paste} />
    <Route path="/import/extension/:key?">{({ key }) => <Extension key={key} pairing={key} />}</Route>
    <Route path="/import/share/:id">{({ id }) => <ShareCaptured key={id} id={id} />}</Route>
    <Route path="/import/:run">{({ run }) => <ImportReport run={run} />}</Route>
    <Route path="/settings/:section?">{({ section }) => <Settings section={section} />}</Route>
    <Route path="/welcome">
      <Welcome />
    </Route>
    <Route path="/join" component={Join} />
    <Route path="/protect">
      <Protect />
    </Route>
    <Route path="/restore/finish">
      <FinishRestore />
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
