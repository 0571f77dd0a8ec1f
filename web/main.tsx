import './data/zod-setup.ts';
import { render } from 'preact';
import { App } from './app.tsx';
import { follow } from './data/live.ts';

follow();
render(<App />, document.body);
