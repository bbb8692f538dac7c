import content from '../../../node-core/view/messages/en.json' with { type: 'json' }
import address from './address.json' with { type: 'json' }
import agents from './agents.json' with { type: 'json' }
import anonymous from './anonymous.json' with { type: 'json' }
import app from './app.json' with { type: 'json' }
import capture from './capture.json' with { type: 'json' }
import chat from './chat.json' with { type: 'json' }
import circles from './circles.json' with { type: 'json' }
import commands from './commands.json' with { type: 'json' }
import computer from './computer.json' with { type: 'json' }
import connect from './connect.json' with { type: 'json' }
import connection from './connection.json' with { type: 'json' }
import damage from './damage.json' with { type: 'json' }
import delta from './delta.json' with { type: 'json' }
import devices from './devices.json' with { type: 'json' }
import errors from './errors.json' with { type: 'json' }
import extension from './extension.json' with { type: 'json' }
import file from './file.json' with { type: 'json' }
import forms from './forms.json' with { type: 'json' }
import friends from './friends.json' with { type: 'json' }
import help from './help.json' with { type: 'json' }
import hosting from './hosting.json' with { type: 'json' }
import household from './household.json' with { type: 'json' }
import imports from './imports.json' with { type: 'json' }
import library from './library.json' with { type: 'json' }
import links from './links.json' with { type: 'json' }
import locked from './locked.json' with { type: 'json' }
import mail from './mail.json' with { type: 'json' }
import memory from './memory.json' with { type: 'json' }
import moderation from './moderation.json' with { type: 'json' }
import nodes from './nodes.json' with { type: 'json' }
import notes from './notes.json' with { type: 'json' }
import organize from './organize.json' with { type: 'json' }
import overview from './overview.json' with { type: 'json' }
import phone from './phone.json' with { type: 'json' }
import places from './places.json' with { type: 'json' }
import posts from './posts.json' with { type: 'json' }
import problems from './problems.json' with { type: 'json' }
import projects from './projects.json' with { type: 'json' }
import protect from './protect.json' with { type: 'json' }
import push from './push.json' with { type: 'json' }
import reader from './reader.json' with { type: 'json' }
import readers from './readers.json' with { type: 'json' }
import realtime from './realtime.json' with { type: 'json' }
import reasons from './reasons.json' with { type: 'json' }
import recall from './recall.json' with { type: 'json' }
import received from './received.json' with { type: 'json' }
import redaction from './redaction.json' with { type: 'json' }
import repair from './repair.json' with { type: 'json' }
import restore from './restore.json' with { type: 'json' }
import search from './search.json' with { type: 'json' }
import server from './server.json' with { type: 'json' }
import settings from './settings.json' with { type: 'json' }
import social from './social.json' with { type: 'json' }
import team from './team.json' with { type: 'json' }
import tokens from './tokens.json' with { type: 'json' }
import trouble from './trouble.json' with { type: 'json' }
import tunnel from './tunnel.json' with { type: 'json' }
import updates from './updates.json' with { type: 'json' }
import welcome from './welcome.json' with { type: 'json' }

export default {
  ...address,
  ...agents,
  ...recall,
  ...readers,
  ...anonymous,
  ...app,
  ...capture,
  ...chat,
  ...circles,
  ...commands,
  ...computer,
  ...connect,
  ...connection,
  ...content,
  ...damage,
  ...delta,
  ...devices,
  ...errors,
  ...places,
  ...forms,
  ...reasons,
  ...friends,
  ...file,
  ...extension,
  ...help,
  ...hosting,
  ...household,
  ...imports,
  ...library,
  ...links,
  ...locked,
  ...mail,
  ...memory,
  ...moderation,
  ...nodes,
  ...notes,
  ...organize,
  ...overview,
  ...phone,
  ...posts,
  ...problems,
  ...projects,
  ...protect,
  ...push,
  ...reader,
  ...realtime,
  ...received,
  ...redaction,
  ...repair,
  ...restore,
  ...search,
  ...server,
  ...settings,
  ...social,
  ...team,
  ...tokens,
  ...trouble,
  ...tunnel,
  ...updates,
  ...welcome,
}
