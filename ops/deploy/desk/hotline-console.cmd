@echo off
rem Starts the desk. After a failure the window stays open, so that the officer can read why.
"%~dp0hotline.exe" console %*
if errorlevel 1 pause
